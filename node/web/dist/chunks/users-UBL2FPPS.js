import{c as r,d as m,e as p,f as t,g as e}from"./chunk-B7W3PEAG.js";import"./chunk-3T26XRRK.js";import"./chunk-P5RZ75TT.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
