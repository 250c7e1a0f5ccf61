import{c as r,d as m,e as p,f as t,g as e}from"./chunk-P6M7ZMD2.js";import"./chunk-ZVIS276C.js";import"./chunk-EDSO6CUV.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
