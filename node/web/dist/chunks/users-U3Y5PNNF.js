import{c as r,d as m,e as p,f as t,g as e}from"./chunk-IGDUVXMD.js";import"./chunk-QSKU2MHO.js";import"./chunk-WZC4JLZH.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
