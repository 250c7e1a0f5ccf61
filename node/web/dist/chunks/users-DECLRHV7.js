import{c as r,d as m,e as p,f as t,g as e}from"./chunk-2R6K7YDJ.js";import"./chunk-HQFF5LIX.js";import"./chunk-5FFU3KS5.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
