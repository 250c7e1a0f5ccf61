import{c as r,d as m,e as p,f as t,g as e}from"./chunk-AHXAT6V3.js";import"./chunk-TUVYIX53.js";import"./chunk-ON6DE7LW.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
