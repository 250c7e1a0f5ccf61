import{b as r,c as m,d as p,e as t,f as e}from"./chunk-4HJ4IZH7.js";import"./chunk-N7FUSMSJ.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
