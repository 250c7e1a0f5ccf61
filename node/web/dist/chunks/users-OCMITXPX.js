import{c as r,d as m,e as p,f as t,g as e}from"./chunk-FEHPAXG4.js";import"./chunk-OSGDW6FC.js";import"./chunk-72A7O6VA.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
