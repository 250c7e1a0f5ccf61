import{c as r,d as m,e as p,f as t,g as e}from"./chunk-UZRRJB3R.js";import"./chunk-OB72AJXP.js";import"./chunk-BFJ4Y4MD.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
