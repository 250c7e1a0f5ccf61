import{c as r,d as m,e as p,f as t,g as e}from"./chunk-TKWELC5M.js";import"./chunk-URBCXB4G.js";import"./chunk-IV7NIKKH.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
