import{c as r,d as m,e as p,f as t,g as e}from"./chunk-YX7ZFPPV.js";import"./chunk-RI7DG5Y4.js";import"./chunk-WF3LRTGG.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
