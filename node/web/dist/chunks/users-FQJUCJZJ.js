import{c as r,d as m,e as p,f as t,g as e}from"./chunk-EZD5P4CV.js";import"./chunk-RMFAETM4.js";import"./chunk-UWOUAKJQ.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
