import{c as r,d as m,e as p,f as t,g as e}from"./chunk-BAMAZA5O.js";import"./chunk-WUMRH2SE.js";import"./chunk-OIPIJQXC.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
