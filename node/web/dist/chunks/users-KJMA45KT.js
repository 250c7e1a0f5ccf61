import{c as r,d as m,e as p,f as t,g as e}from"./chunk-DMOINBC4.js";import"./chunk-7WXHCPQX.js";import"./chunk-7ZS5MDRL.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
