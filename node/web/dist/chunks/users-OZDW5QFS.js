import{c as r,d as m,e as p,f as t,g as e}from"./chunk-XRYZ26PA.js";import"./chunk-7GI4KRZP.js";import"./chunk-ZSYK7Y4F.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
