import{c as r,d as m,e as p,f as t,g as e}from"./chunk-NABCIUSN.js";import"./chunk-HOI3TPRZ.js";import"./chunk-VVUXM4AF.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
