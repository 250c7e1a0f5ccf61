import{c as r,d as m,e as p,f as t,g as e}from"./chunk-7ZCVDTZR.js";import"./chunk-2SFF7SN6.js";import"./chunk-USAU7NEN.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
