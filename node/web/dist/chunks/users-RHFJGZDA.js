import{c as r,d as m,e as p,f as t,g as e}from"./chunk-BK2Z5XDQ.js";import"./chunk-TZNQNXXM.js";import"./chunk-FRKYQ5XT.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
