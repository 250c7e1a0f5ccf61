import{c as r,d as m,e as p,f as t,g as e}from"./chunk-7XWQFNPD.js";import"./chunk-VIOLK7QG.js";import"./chunk-MH3WRS3N.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
