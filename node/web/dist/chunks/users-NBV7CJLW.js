import{c as r,d as m,e as p,f as t,g as e}from"./chunk-ECBETKOR.js";import"./chunk-YHHHSKRO.js";import"./chunk-PSDYJ6DB.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
