import{c as r,d as m,e as p,f as t,g as e}from"./chunk-UYJ2SZ33.js";import"./chunk-LOWA76U2.js";import"./chunk-N7FUSMSJ.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
