import{c as r,d as m,e as p,f as t,g as e}from"./chunk-YCQ2BGFY.js";import"./chunk-WYFZS2GR.js";import"./chunk-5IVZYVKA.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
