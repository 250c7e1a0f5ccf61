import{c as r,d as m,e as p,f as t,g as e}from"./chunk-EJEKWV3M.js";import"./chunk-XSQ46KH7.js";import"./chunk-H7UL46ZM.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
