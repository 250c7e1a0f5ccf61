import{c as r,d as m,e as p,f as t,g as e}from"./chunk-LXCTLCL6.js";import"./chunk-SAFZIGX4.js";import"./chunk-G7ACLYXM.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
