import{c as r,d as m,e as p,f as t,g as e}from"./chunk-GYXA5XY7.js";import"./chunk-52FZNGK2.js";import"./chunk-RR432ZL4.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
