import{c as r,d as m,e as p,f as t,g as e}from"./chunk-VMX3YITH.js";import"./chunk-QNI4BWTP.js";import"./chunk-H7NKJQBE.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
