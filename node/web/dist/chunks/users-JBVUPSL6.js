import{c as r,d as m,e as p,f as t,g as e}from"./chunk-YSY7XXV2.js";import"./chunk-CKM6LVWV.js";import"./chunk-4Y66NSNK.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
