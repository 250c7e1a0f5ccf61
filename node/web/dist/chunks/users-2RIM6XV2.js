import{c as r,d as m,e as p,f as t,g as e}from"./chunk-F74A7GDD.js";import"./chunk-RFHW3TA3.js";import"./chunk-ZERG5XHF.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
