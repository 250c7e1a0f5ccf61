import{c as r,d as m,e as p,f as t,g as e}from"./chunk-RAE3YL23.js";import"./chunk-UQP43OIW.js";import"./chunk-IPKVDOMX.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
