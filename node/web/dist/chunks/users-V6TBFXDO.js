import{c as r,d as m,e as p,f as t,g as e}from"./chunk-L4WFRKFM.js";import"./chunk-HNOUQHRD.js";import"./chunk-5544GGZ3.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
