import{c as r,d as m,e as p,f as t,g as e}from"./chunk-K65AG7VX.js";import"./chunk-UAZFTDU6.js";import"./chunk-KYHDVCUQ.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
