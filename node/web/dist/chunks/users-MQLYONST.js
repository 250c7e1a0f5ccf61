import{c as r,d as m,e as p,f as t,g as e}from"./chunk-W2IRHXQO.js";import"./chunk-5ZQJUGMO.js";import"./chunk-7WGUTGJW.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
