import{c as r,d as m,e as p,f as t,g as e}from"./chunk-ZLQ2T4T2.js";import"./chunk-P7KT5QFK.js";import"./chunk-P2GF3CJ7.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
