import{c as r,d as m,e as p,f as t,g as e}from"./chunk-NSQ3OV2H.js";import"./chunk-AMYBG5JS.js";import"./chunk-2JIKSIXO.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
