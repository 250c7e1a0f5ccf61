import{c as r,d as m,e as p,f as t,g as e}from"./chunk-CANS43SS.js";import"./chunk-OSUAEBYF.js";import"./chunk-QOLO3CS4.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
