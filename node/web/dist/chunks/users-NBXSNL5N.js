import{c as r,d as m,e as p,f as t,g as e}from"./chunk-XPB6HMVX.js";import"./chunk-NDNUCXCU.js";import"./chunk-MAHQNNBC.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
