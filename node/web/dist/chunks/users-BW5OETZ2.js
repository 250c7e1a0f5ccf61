import{c as r,d as m,e as p,f as t,g as e}from"./chunk-ELHIZXHN.js";import"./chunk-UUJPDYXV.js";import"./chunk-YKKJJYQV.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
