import{c as r,d as m,e as p,f as t,g as e}from"./chunk-R7ZGFRO7.js";import"./chunk-REIHTGMH.js";import"./chunk-VKK3D5VA.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
