import{c as r,d as m,e as p,f as t,g as e}from"./chunk-RAOQYGWK.js";import"./chunk-57LW6KKQ.js";import"./chunk-Q6XGTATC.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
