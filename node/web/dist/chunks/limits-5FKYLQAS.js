import{b as r,c as m,d as p,e as t,f as e}from"./chunk-PH5EKWM6.js";import"./chunk-LB4CDIW4.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
